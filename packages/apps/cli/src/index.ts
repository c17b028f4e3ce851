export { defaultCommand } from './program/default-command.ts'
export { addOperatorCommands } from './program/index.ts'
export { addMigrate } from './program/migrate.ts'
