/** The rows of the table of options (options.ts) that only the cells of a suite take. */
import { group, option, SWITCH, text } from './option-kinds.ts'
import { CELLS } from './option-places.ts'

export const SUITES = group('Cells of a suite:', CELLS, {
  seeds: option(text('list'), "seeds to run, such as [1, 2] or '1..200' (default: drawn)", { trust: 'none' }),
  campaign: option(SWITCH, 'each seed is a random case in the simulator, as with `ordeal explore`', {}),
  explore: option(SWITCH, 'each seed draws a whole test of a real cluster, as with `ordeal explore`', {}),
  failOnUnspecified: option(SWITCH, 'damage under conditions that the promises leave open also fails an exploration', {
    in: ['exploration cell'],
  }),
  standard: option(SWITCH, 'each seed of a campaign gives the same case in every version', { in: ['campaign cell'] }),
})
