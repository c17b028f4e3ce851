import { styleText } from 'node:util'

const colours = ['cyan', 'green', 'yellow', 'magenta', 'blue']
/** Each program is assigned a colour when its first line arrives. */
const colourOf = new Map()

export function printLine({ name, line, timestamp }) {
  if (!colourOf.has(name)) colourOf.set(name, colours[colourOf.size % colours.length])
  const time = new Date(timestamp).toLocaleTimeString('en-GB')
  const text = /\berror\b/i.test(line) ? styleText('red', line) : line
  console.log(`${styleText('gray', time)}  ${styleText(colourOf.get(name), name.padEnd(10))} ${text}`)
}

export function printAlert({ name, line }) {
  console.log(`\n${styleText(['bgRed', 'white', 'bold'], ` ALERT  ${name} `)} ${line}\n`)
}
