// `npm start`: collects the logs of three programs, raises alerts on errors, and prints both the logs and the alerts.
import { spawn } from 'node:child_process'
import './watch.js'

const run = (...args) => spawn(process.execPath, args, { cwd: import.meta.dirname, stdio: 'inherit' })
const programs = [
  run('alert.js'),
  ...['web', 'payments', 'mail'].map((name) => run('collect.js', name, process.execPath, 'service.js', name))
]
const stop = () => programs.forEach((program) => program.kill())
process.once('SIGINT', stop)
process.once('SIGTERM', stop)
