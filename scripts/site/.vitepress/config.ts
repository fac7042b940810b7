/** Configures VitePress to read the manual as GitHub does, so that the same files serve both. */
import { join } from 'node:path'
import { defineConfig, type MarkdownRenderer } from 'vitepress'
import { copyPages, sidebar } from '../pages.ts'
import { boostDocument, fuzzy, processTerm, tokenize } from '../search.ts'

const srcDir = join(import.meta.dirname, '../dist/pages')
copyPages(srcDir)

function adaptCode(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push('adapt-code', ({ tokens }) => {
    for (const token of tokens) {
      // The theme styles only fenced blocks.
      if (token.type === 'code_block')
        Object.assign(token, { type: 'fence', info: /^(npx|npm|cp|docker) /.test(token.content) ? 'sh' : '' })
      // Vue would evaluate double braces.
      if (/^(paragraph|list_item|td)_open$/.test(token.type)) token.attrSet('v-pre', '')
    }
  })
}

export default defineConfig({
  title: 'ordeal',
  description: 'Correctness testing of distributed systems',
  srcDir,
  outDir: 'dist/site',
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    attrs: { disable: true },
    anchor: {
      slugify: (title) =>
        title
          .toLowerCase()
          .replace(/[^\p{L}\p{N} _-]/gu, '')
          .replaceAll(' ', '-'),
    },
    config: adaptCode,
  },
  themeConfig: {
    nav: [
      { text: 'Contents', link: '/docs/README' },
      { text: 'Changes', link: '/CHANGELOG' },
    ],
    sidebar: sidebar(),
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: { options: { tokenize, processTerm }, searchOptions: { boostDocument, fuzzy } },
      },
    },
  },
  // The search index is one large chunk, which is loaded only on demand.
  vite: { build: { chunkSizeWarningLimit: 4_000 } },
})
