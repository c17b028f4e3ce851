// Preload this file to measure the memory of a process. On SIGUSR2, it forces a garbage collection and prints the size
// of the live objects and buffers.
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
