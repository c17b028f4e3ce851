import type { AclEntry } from '@gregor/admin/acls'
import type { AccessResponse, UserRow } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import {
  ActDialog,
  actionColumn,
  api,
  Badge,
  bound,
  Button,
  Checkbox,
  type Column,
  DialogButton,
  dialogFor,
  Empty,
  notify,
  path,
  plural,
  SearchedTable,
  Text,
  withQuery
} from '../../ui/index.ts'
import { addAcls, deleteAcls } from './acl-change.tsx'
import { Losses, useLosses } from './losses.tsx'
import { givePassword, isMe, ReplacePassword, userCommand } from './password.tsx'
import { aclCommands } from './rules.ts'

export function Users({ access }: { readonly access: AccessResponse }) {
  const denied = access.denied.change
  const deleted = useSignal<DeletedUser | undefined>(undefined)
  const columns: readonly Column<UserRow>[] = [
    { title: 'User', cell: ({ name }) => <Text strong value={name} /> },
    { title: 'Login mechanism', cell: ({ mechanisms }) => mechanisms.join(', ') },
    { title: 'Permissions', cell: ({ name }) => <Permissions access={access} name={name} /> },
    actionColumn(({ name }) => (
      <div class="row">
        <DialogButton small label={`New password for ${name}`} denied={denied} dialog={<ReplacePassword name={name} />}>
          New password
        </DialogButton>
        <Button
          small
          changes
          label={`Delete ${name}`}
          denied={denied}
          onClick={() => (deleted.value = { name, acls: isMe(name) ? [] : aclsOf(access, name) })}
        >
          Delete
        </Button>
      </div>
    ))
  ]
  if (access.users.length === 0)
    return (
      <Empty title="No users yet">
        These users log in with a password (SCRAM). Clients that use a certificate or a token do not need to be listed
        here.
      </Empty>
    )
  return (
    <>
      <SearchedTable
        label="Users"
        noun="user"
        hint="Find a user"
        columns={columns}
        rows={access.users}
        rowKey={({ name }) => name}
        words={({ name }) => [name]}
      />
      {dialogFor(deleted, (user) => (
        <DeleteUser {...user} />
      ))}
    </>
  )
}

const aclsOf = ({ acls }: AccessResponse, name: string): AclEntry[] =>
  acls.filter(({ principal }) => principal === `User:${name}`)

function Permissions({ access, name }: { readonly access: AccessResponse; readonly name: string }) {
  if (!access.hasAuthorizer) return <>All</>
  if (access.superUsers.includes(`User:${name}`)) return <Badge tone="info">super user</Badge>
  const count = aclsOf(access, name).length
  if (count === 0) return <span class="muted">No ACLs</span>
  return <a href={withQuery('#/access', { search: `User:${name}:` })}>{plural(count, 'ACL')}</a>
}

interface DeletedUser {
  readonly name: string
  /**
   * The ACLs that the dialog offers to delete. Empty if the logged-in user is the one being deleted, because that user
   * could no longer delete the ACLs afterward.
   */
  readonly acls: readonly AclEntry[]
}

function DeleteUser({ name, acls }: DeletedUser) {
  const withAcls = useSignal(true)
  const remove = withAcls.value ? acls : []
  const losses = useLosses({ user: name, remove })
  const command = [userCommand('remove', name), ...aclCommands('remove', remove)].join('\n')
  return (
    <ActDialog
      title={`Delete user ${name}`}
      act={`Delete ${name}`}
      danger
      disabled={losses.isPending}
      command={command}
      onAct={() => deleteUser({ name, acls: remove })}
    >
      <p>The user's connections are closed immediately. You can restore the user, but only with a new password.</p>
      {acls.length > 0 && (
        <Checkbox label={`Also delete the user's ${plural(acls.length, 'ACL')}`} {...bound(withAcls)} />
      )}
      <Losses preview={losses} />
    </ActDialog>
  )
}

/**
 * Deletes the user before deleting the user's ACLs, so that the Deny rules apply for as long as the user exists. An
 * undo restores the ACLs first.
 */
async function deleteUser({ name, acls }: DeletedUser): Promise<void> {
  async function undo(): Promise<void> {
    await addAcls(acls)
    await givePassword(name)
  }
  await api.delete(path`/admin/v1/users/${name}`)
  notify(`User ${name} was deleted.`, { undo, undoLabel: 'Restore' })
  await deleteAcls(acls)
}
