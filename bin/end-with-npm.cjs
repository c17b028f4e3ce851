// npm runs a script in a shell. If npm is killed, or forwards SIGTERM to that shell, the script's command keeps running
// and nothing can reach it any more. Loading this file makes the process stop with npm, as if it had got SIGTERM.
'use strict'

const { readFileSync } = require('node:fs')

/** Other scripts may leave a cluster running on purpose, for example with `&`. */
const inForeground = /^["']?(?:gregor|node scripts\/run\.mjs)\b[^&]*$/

/** The parent and, if that is a shell, its parent. Where there is no /proc, the shell has replaced itself. */
function launchers() {
  try {
    const stat = readFileSync(`/proc/${process.ppid}/stat`, 'utf8')
    return `${process.ppid} ${/^\d+ \((?:ba|da|a)?sh\) \S (\d+)/.exec(stat)?.[1]}`
  } catch {
    return `${process.ppid} undefined`
  }
}

if (inForeground.test(process.env.npm_lifecycle_script ?? '')) {
  const first = launchers()
  const timer = setInterval(() => {
    if (launchers() === first) return
    clearInterval(timer)
    process.kill(process.pid, 'SIGTERM')
  }, 250).unref()
}
