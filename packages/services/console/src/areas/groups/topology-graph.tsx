import type { TopologyNode } from '@gregor/console-api/responses'
import { path, visible } from '../../ui/index.ts'

/** The size of a node, and the distance from one column or row to the next, in pixels. */
const box = { width: 256, height: 40, column: 268, row: 58 }
const CHARACTERS_MAX = 38

interface Props {
  readonly label: string
  readonly nodes: readonly TopologyNode[]
  readonly noteOn: (topic: string) => string
}

/** Truncates a long name in the middle, because generated names differ only at the end. */
const shortened = (text: string): string =>
  text.length > CHARACTERS_MAX ? `${text.slice(0, CHARACTERS_MAX / 2 - 2)}…${text.slice(1 - CHARACTERS_MAX / 2)}` : text

const centerOf = ({ column }: TopologyNode): number => (column + 0.5) * box.column

export function Graph({ label, nodes, noteOn }: Props) {
  const width = (Math.max(...nodes.map(({ column }) => column)) + 1) * box.column
  const height = Math.max(...nodes.map(({ row }) => row)) * box.row + box.height + 2
  const edge = (from: TopologyNode, to: TopologyNode): string => {
    const [top, bottom] = [from.row * box.row + box.height, to.row * box.row]
    return `M${centerOf(from)} ${top}C${centerOf(from)} ${bottom} ${centerOf(to)} ${top} ${centerOf(to)} ${bottom - 4}v4m-3-4l3 4l3-4`
  }
  return (
    <div class="card graph" role="group" aria-label={label} tabIndex={0}>
      <svg width={width} height={height} viewBox={`0 -1 ${width} ${height}`}>
        <path d={nodes.flatMap((node) => node.successors.map((index) => edge(node, nodes[index]!))).join('')} />
        {nodes.map((node, index) => {
          const isTopic = node.kind === 'topic'
          const name = visible(node.name)
          const note = visible(isTopic ? noteOn(node.name) : node.stores.map((store) => `Store ${store}`).join(', '))
          const shape = (
            <g
              key={index}
              class={isTopic ? 'info' : note && 'ok'}
              transform={`translate(${centerOf(node)} ${node.row * box.row})`}
            >
              <title>{`${name}\n${note}`}</title>
              <rect x={-box.width / 2} width={box.width} height={box.height} rx={isTopic ? 20 : 6} />
              <text y={note ? 17 : 24}>{shortened(name)}</text>
              <text y={32} class="note">
                {shortened(note)}
              </text>
            </g>
          )
          return isTopic ? (
            <a key={index} href={path`#/topics/${node.name}`}>
              {shape}
            </a>
          ) : (
            shape
          )
        })}
      </svg>
    </div>
  )
}
