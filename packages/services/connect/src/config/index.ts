export { checkConfig } from './check-config.ts'
export { CONNECTOR_JOB_KIND, type ConnectorJob } from './connector-job.ts'
export { configOf, keysOf, pluginOf } from './keys.ts'
export { maskText } from './mask-text.ts'
