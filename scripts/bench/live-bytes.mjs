// Imported by a process whose memory is to be measured: on SIGUSR2 it collects its garbage, and prints what is left of objects and
// buffers.
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc')

process.on('SIGUSR2', () => {
  // Buffers are freed in the background, which the second collection waits for.
  collectGarbage()
  collectGarbage()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  console.log(`live bytes: ${heapUsed + arrayBuffers}`)
})
