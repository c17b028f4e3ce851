import { serveTasks } from '../../dist/io/serve-tasks.js'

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
  throw() {
    throw new Error('a bug')
  }
}

serveTasks((task) => tasks[task]())
