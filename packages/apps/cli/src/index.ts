export { defaultCommand } from './program/default-command.ts'
export { addCommandsFor, addOperatorCommands } from './program/index.ts'
export { addMigrate } from './program/migrate.ts'
export type { Report } from './report.ts'
