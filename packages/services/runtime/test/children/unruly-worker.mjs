import { once } from 'node:events'
import { connect } from 'node:tls'
import { serveTasks } from '../../dist/children/io/tasks.js'

const tasks = {
  id: () => process.pid,
  hang: () => new Promise(() => {}),
  block: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50_000),
  // Makes a single allocation that far exceeds the limit. In a worker thread, this would abort the whole process.
  grow: () =>
    Array.from({ length: 3 }, () =>
      Array(100)
        .fill('a'.repeat(1 << 20))
        .join()
    ).length,
  async fill() {
    const buffer = Buffer.alloc(256 << 20, 1)
    await new Promise((resolve) => setTimeout(resolve, 50_000, buffer))
  },
  echo: (value) => value,
  environment: () => ({ ...process.env }),
  signal: (name) => new Promise(() => process.kill(process.pid, name)),
  async connect(port) {
    const socket = connect({ host: '127.0.0.1', port, checkServerIdentity: () => undefined })
    await once(socket, 'secureConnect')
    socket.destroy()
  },
  throw() {
    throw new Error('a bug')
  }
}

serveTasks(([name, input]) => tasks[name](input))
