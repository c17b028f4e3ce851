export { addUser, type AddUserOptions, setPassword } from './add.ts'
export { listUsers, scramUsers } from './list.ts'
export { removeUser } from './remove.ts'
