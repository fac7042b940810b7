import type { PortStep } from './ports.ts'

/**
 * Returns the nodes at either end of the links that this step blocks.
 * @example
 * nodesCutBy({ port: 'links', do: 'drop', fault: 0, grudge: { n1: ['n2'], n3: [] } }) // ['n1', 'n2']
 */
export function nodesCutBy(step: PortStep): readonly string[] {
  const blocks = 'quality' in step && (step.quality.clogged || step.quality.lossPpm >= 1e6)
  const links = 'grudge' in step ? step.grudge : blocks ? step.links : {}
  return [...new Set(Object.entries(links).flatMap(([to, senders]) => (senders.length > 0 ? [to, ...senders] : [])))]
}
