import type { AclEntry } from '@gregor/admin/acls'
import type { AccessResponse } from '@gregor/console-api/responses'
import { type Signal, useSignal } from '@preact/signals'
import { ActDialog, bound, Checkbox, notify, plural, Segments, TextField } from '../../ui/index.ts'
import { addAcls, deleteAcls, RuleSentences } from './acl-change.tsx'
import { Losses, useLosses } from './losses.tsx'
import { aclsFor, type GrantForm, type Need, needs, type Purpose, type Permission } from './purposes.ts'
import { PermissionFields } from './right-fields.tsx'
import { aclCommands, kinds, knownPrincipals } from './rules.ts'

const purposes = { reads: 'Reads', writes: 'Writes', transactional: 'Transactional', custom: 'Custom' }

export function Grant({ access }: { readonly access: AccessResponse }) {
  const who = useSignal('')
  const purpose = useSignal<Purpose>('reads')
  const names = useSignal<GrantForm['names']>({})
  const permission = useSignal<Permission>({ operation: 'Describe', resource: 'topic' })
  const host = useSignal('')
  const deny = useSignal(false)
  const isCustom = purpose.value === 'custom'
  const wanted = purpose.value === 'custom' ? [permission.value] : needs[purpose.value]
  const acls = aclsFor(wanted, { who: who.value, names: names.value, host: host.value, deny: isCustom && deny.value })
  const losses = useLosses(acls.length === 0 ? undefined : { add: acls })
  const hurts = losses.data !== undefined && (losses.data.locksOut || losses.data.losses.length > 0)
  const command = aclCommands('add', acls).join('\n') || 'gregor acls add USER OPERATION --topic TOPIC'
  return (
    <ActDialog
      title="Grant access"
      act={acls.length > 1 ? `Add ${acls.length} ACLs` : 'Add ACL'}
      command={command}
      disabled={losses.isPending}
      onAct={() => grant(acls)}
    >
      <div class="columns">
        <TextField label="User" required suggestions={knownPrincipals(access)} {...bound(who)} />
        <TextField label="From address" placeholder="Any" {...bound(host)} />
      </div>
      <Segments label="Purpose" options={purposes} {...bound(purpose)} />
      {isCustom && (
        <div class="columns">
          <PermissionFields withAll permission={permission} />
        </div>
      )}
      {wanted.map((need) => (
        <NameField key={need.resource} need={need} names={names} />
      ))}
      {isCustom && <Checkbox label="Deny, even if other ACLs allow it" {...bound(deny)} />}
      <RuleSentences acls={acls} />
      {(hurts || acls[0]?.deny) && <Losses preview={losses} />}
    </ActDialog>
  )
}

function NameField({ need, names }: { readonly need: Need; readonly names: Signal<GrantForm['names']> }) {
  const { resource, isOptional } = need
  if (resource === 'cluster') return null
  return (
    <TextField
      label={resource === 'user' ? 'Token owner' : kinds[resource].words.replace(/^./, (first) => first.toUpperCase())}
      required={!isOptional}
      hint={
        isOptional
          ? 'Leave this empty if the client neither joins a group nor commits offsets.'
          : 'A name, a prefix such as shop.*, or * for all.'
      }
      value={names.value[resource] ?? ''}
      onChange={(name) => (names.value = { ...names.value, [resource]: name })}
    />
  )
}

async function grant(acls: readonly AclEntry[]): Promise<void> {
  const added = await addAcls(acls)
  if (added.length === 0) notify('These ACLs already exist.', { tone: 'info' })
  else notify(`Added ${plural(added.length, 'ACL')} for ${added[0]!.principal}.`, { undo: () => deleteAcls(added) })
}
