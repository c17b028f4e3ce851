// Preloaded into a process whose memory is measured. On SIGUSR2 it runs garbage collection and prints the size of live
// objects and buffers.
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc')

process.on('SIGUSR2', () => {
  // Buffers are freed in the background, and the second collection waits for that.
  collectGarbage()
  collectGarbage()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  console.log(`live bytes: ${heapUsed + arrayBuffers}`)
})
