export { deletedPath, restorePath, undeletePath } from './paths.ts'
