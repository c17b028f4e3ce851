// Preload this file into a process to write a CPU profile to PROFILE_FOLDER on exit. The file is needed because Node 20
// does not allow --cpu-prof in NODE_OPTIONS.
import { writeFileSync } from 'node:fs'
import { Session } from 'node:inspector'
import { join } from 'node:path'

const session = new Session()
session.connect()
session.post('Profiler.enable')
session.post('Profiler.start')
process.once('exit', () => {
  // On the profiled thread, the callback runs before `post` returns.
  session.post('Profiler.stop', (error, result) => {
    if (error !== null) return
    const path = join(process.env.PROFILE_FOLDER, `broker-${process.pid}.cpuprofile`)
    writeFileSync(path, JSON.stringify(result.profile))
  })
})
