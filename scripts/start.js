/** `npm start` runs ordeal's main job once, from the sources. start/main.ts does the work. */
await import('../harness/from-source.js')
await import('./start/main.ts')
