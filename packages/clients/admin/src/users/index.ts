export { addUser, setPassword } from './add.ts'
export { listUsers } from './list.ts'
export { removeUser } from './remove.ts'
