import { clearScreenDown, moveCursor } from 'node:readline'
import { styleText } from 'node:util'

const barWidth = 40
let bars = []
let linesDrawn = 0

/** Prints a line above the progress bars. */
export function say(line) {
  clear()
  console.log(`  ${line}`)
  draw()
}

/** Shows progress bars at the bottom of the terminal. The bars are omitted if the output is not a terminal. */
export function showBars(newBars) {
  clear()
  bars = newBars
  draw()
}

function clear() {
  moveCursor(process.stdout, 0, -linesDrawn)
  if (linesDrawn > 0) clearScreenDown(process.stdout)
  linesDrawn = 0
}

function draw() {
  if (!process.stdout.isTTY) return
  const lines = bars.map(({ name, count, total }) => {
    const filled = Math.round((barWidth * count) / total)
    const bar = styleText('cyan', '█'.repeat(filled)) + styleText('gray', '░'.repeat(barWidth - filled))
    return `  ${name.padEnd(8)} ${bar} ${count.toLocaleString('en').padStart(6)}`
  })
  console.log(['', ...lines, ''].join('\n'))
  linesDrawn = lines.length + 2
}
