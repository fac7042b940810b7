/** Tunes the site's search. VitePress copies the source text of these functions into the pages, so they may use nothing else. */

/** Ranks the guide first, and the long lists and the accounts of single bugs last. `id` is the address of a section. */
export function boostDocument(id: string): number {
  if (id.startsWith('/docs/guide/')) return 2.5
  if (/^\/docs\/(reference\/|extend\/|generated\/unknown)/.test(id)) return 1.8
  return /^\/(CHANGELOG|docs\/(findings|measured|internals)\/)/.test(id) ? 0.5 : 1
}

/** Keeps an error code such as NOT_READY in one piece. */
export function tokenize(text: string): string[] {
  return text.split(/[^\p{L}\p{N}_]+/u)
}

/** Only a long word may be misspelt, since a short one is one letter away from many others. */
export function fuzzy(term: string): number {
  return term.length >= 7 ? 1 : 0
}

/** Drops the small words of a question, cuts off endings so that "crashes" finds "crashed", and adds the manual's word for another one. */
export function processTerm(term: string): string[] {
  const small =
    'a an and are be by can do does for from how i if in is it me my of on or s that the to what with you your'
  const synonyms = [
    'outage downtime unavailable',
    'kubernetes k8s',
    'shrink minimize minimise minimal reduce',
    'repeat reproduce rerun replay',
    'configuration config',
    'partition netsplit',
    'lost lose loss',
    'linearizability linearizable',
    'macos mac',
    'postgres postgresql',
  ]
  const stem = (word: string): string =>
    word
      .replace(/(?<=\w\w)ie[sd]$/, 'y')
      .replace(/(?<=\w\w[^su])s$/, '')
      .replace(/(?<=\w{3})(ing|ed|e)$/, '')
      .replace(/([mnpt])\1$/, '$1')
  const word = term.toLowerCase()
  if (word === '' || small.split(' ').includes(word)) return []
  const own = stem(word)
  const same = synonyms.find((line) => line.includes(own) && line.split(' ').map(stem).includes(own))
  const usual = same === undefined ? own : stem(same.replace(/ .*/, ''))
  return [...new Set([own, usual])]
}
