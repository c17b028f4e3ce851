// Preloaded into a broker. Adds the job kind `counter`, a route that creates or replaces such a job, and a route
// that lists the files that the broker has loaded.
import { Session } from 'node:inspector'
import { isMainThread } from 'node:worker_threads'

if (isMainThread && process.argv.includes('server')) {
  const { jobKinds } = await import('../../../packages/apps/server/dist/services/job-kinds.js')
  const { services } = await import('../../../packages/apps/server/dist/services/table.js')
  jobKinds.counter = async () => ({ entry: new URL('./counter-job.mjs', import.meta.url) })
  const routes = [
    { method: 'POST', path: '/counters/{name}', handle },
    { method: 'GET', path: '/loaded', handle: loadedFiles }
  ]
  services.push({ operations: async () => routes })
}

async function handle({ node, caller, param, json: body }) {
  const [{ json }, { jobsOf }] = await Promise.all([import('@gregor/http'), import('@gregor/jobs')])
  const jobs = jobsOf(node)
  const name = param('name')
  const { replaces, keepState = false, ...config } = await body()
  if (!replaces) return json(await jobs.create(caller, { name, kind: 'counter', config }))
  return json(await jobs.replace(caller, await jobs.get(caller, name), { config, keepState }))
}

async function loadedFiles() {
  const files = []
  const session = new Session()
  session.connect()
  session.on('Debugger.scriptParsed', ({ params }) => files.push(params.url))
  session.post('Debugger.enable')
  session.disconnect()
  return (await import('@gregor/http')).json(files)
}
