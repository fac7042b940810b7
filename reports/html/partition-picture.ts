/** Draws a partition as a ring of nodes. What is cut is red and dashed, and a link that is cut one way has an arrow for each direction. */
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { FaultView } from '../fault-view.ts'
import { seconds } from '../format.ts'
import { partitionOf, partitionText, type Split } from '../suspects/partition.ts'
import { px } from './axis.ts'
import { type Content, html, type Markup } from './markup.ts'
import { arrow, at, drawing, type Point, path, svgText } from './svg.ts'

const [WIDTH, HEIGHT] = [150, 112]
const NODE = 13
/** More nodes, or longer names, would overlap in a picture of this size. The report's text names them in any case. */
const MOST_NODES = 7
const LONGEST_NAME = 3

/** Returns a picture for each of the faults that is a partition. */
export function partitionPictures(faults: readonly FaultView[], record: RunRecord): Content {
  const figures = faults.flatMap(({ summary, startNs = 0 }) => {
    const partition = partitionOf(summary, record)
    if (partition === undefined || partition.nodes.length > MOST_NODES) return []
    return [html`<figure>${picture(partition)}<figcaption>${caption(partition, startNs)}</figcaption></figure>`]
  })
  return figures.length > 0 && html`<div class="partitions">${figures}</div>`
}

function caption({ nodes, drops }: Split, startNs: number): Content {
  const hasArrow = nodes.some((a) => nodes.some((b) => drops(a, b) && !drops(b, a)))
  return [
    `Partition at ${seconds(startNs)}. `,
    hasArrow ? 'Packets along a red dashed line are dropped.' : 'A red dashed link is cut.',
    hasLongNames(nodes) && ` ${nodes.map((node, i) => `${i + 1} is ${node}`).join(', ')}.`,
  ]
}

function hasLongNames(nodes: readonly string[]): boolean {
  return nodes.some(({ length }) => length > LONGEST_NAME)
}

/** Each direction keeps to its own side, so that the two arrows of a link do not cover each other. */
function direction(from: Point, to: Point, isCut: boolean): Markup {
  const scale = 4 / Math.hypot(to.x - from.x, to.y - from.y)
  const aside = ({ x, y }: Point) => ({ x: x + (from.y - to.y) * scale, y: y + (to.x - from.x) * scale })
  return arrow(isCut ? 'link cut' : 'link', aside(from), aside(to), NODE + 1)
}

function picture(partition: Split): Markup {
  const { nodes, drops } = partition
  const places = nodes.map((node, i) => {
    const angle = (2 * Math.PI * i) / nodes.length
    return { node, x: WIDTH / 2 + 56 * Math.sin(angle), y: HEIGHT / 2 - 41 * Math.cos(angle) }
  })
  const links = places.flatMap((a, i) =>
    places.slice(i + 1).map((b) => {
      const [isForthCut, isBackCut] = [drops(a.node, b.node), drops(b.node, a.node)]
      if (isForthCut !== isBackCut) return [direction(a, b, isForthCut), direction(b, a, isBackCut)]
      return path(isForthCut ? 'link cut' : 'link', `M${at(a)}L${at(b)}`)
    }),
  )
  const circles = places.map(({ node, x, y }, i) => [
    html`<circle class="node" cx="${px(x)}" cy="${px(y)}" r="${NODE}"/>`,
    svgText(undefined, { anchor: 'middle', x: px(x), y: px(y + 4) }, hasLongNames(nodes) ? i + 1 : node),
  ])
  return drawing('partition', WIDTH, HEIGHT, partitionText(partition), [links, circles])
}
