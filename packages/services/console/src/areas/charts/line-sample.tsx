import { lineStyle } from './plot-options.ts'

/** Shows the color and the dashes of a line in a legend. */
export function LineSample({ line }: { readonly line: number }) {
  const { colour, dash } = lineStyle(line)
  return (
    <svg width={18} height={2} aria-hidden="true">
      <path d="M0 1h18" style={{ stroke: colour }} stroke-width={2} stroke-dasharray={dash.join()} />
    </svg>
  )
}
