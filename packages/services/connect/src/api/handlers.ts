export {
  deleteConnector,
  pauseConnector,
  resetTopics,
  restartConnector,
  restartTask,
  resumeConnector,
  stopConnector
} from './controlling.ts'
export { createConnector, patchConfig, putConfig } from './defining.ts'
export { alterOffsets, readOffsets, resetOffsets } from './offsets/handlers.ts'
export { listPlugins, readPluginKeys, validateConfig } from './plugins.ts'
export { listConnectors, readConfig, readInfo, readStatus, readTasks, readTaskStatus } from './reading.ts'
export { forgetTables, snapshotConnector } from './snapshots.ts'
export { readTopics } from './topics.ts'
export { verifyConnector } from './verifying.ts'
