export { deletedPath, restorePath, undeletePath } from './recovery.ts'
export { restoreCluster } from './restore.ts'
export { listDeletedTopics, undeleteTopic } from './undelete.ts'
