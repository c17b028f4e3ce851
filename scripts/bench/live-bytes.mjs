// Preload this file into a process to measure the process's memory. On SIGUSR2, the file forces a garbage collection
// and prints the size of live objects and buffers.
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc')

process.on('SIGUSR2', () => {
  // Buffers are freed in the background. A second garbage collection waits for that to finish.
  collectGarbage()
  collectGarbage()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  console.log(`live bytes: ${heapUsed + arrayBuffers}`)
})
