import type { JobKinds } from '@gregor/jobs'

/** The programs that the job runner can start. Each entry should load its code with `import()`. */
export const jobKinds: JobKinds = {
  sql: async () => (await import('@gregor/sql')).sqlJobKind,
  connector: async () => (await import('@gregor/connect')).connectorJobKind
}
