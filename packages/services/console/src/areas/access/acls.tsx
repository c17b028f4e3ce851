import type { AclEntry } from '@gregor/admin/acls'
import type { AccessResponse } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import {
  ActDialog,
  actionColumn,
  Badge,
  Button,
  Checkbox,
  type Column,
  Command,
  dialogFor,
  Empty,
  notify,
  plural,
  SearchedTable,
  Status,
  Text
} from '../../ui/index.ts'
import { addAcls, deleteAcls, RuleSentences } from './acl-change.tsx'
import { Losses, useLosses } from './losses.tsx'
import { aclCommands, operationsOf, resourceText, type Rule, rulesOf, ruleText } from './rules.ts'

const columns: readonly Column<Rule>[] = [
  {
    title: 'Principal',
    sortBy: ({ principal }) => principal,
    cell: ({ principal }) => <Text strong value={principal} />
  },
  { title: 'Permission', cell: ({ deny }) => <Status tone={deny ? 'bad' : 'ok'}>{deny ? 'Deny' : 'Allow'}</Status> },
  { title: 'Operations', cell: (rule) => operationsOf(rule).join(', ') },
  { title: 'Resource', sortBy: resourceText, cell: (rule) => <Text value={resourceText(rule)} /> },
  {
    title: 'Pattern',
    kind: 'narrow',
    cell: ({ prefixed }) => <Badge tone={prefixed ? 'info' : 'neutral'}>{prefixed ? 'prefixed' : 'literal'}</Badge>
  },
  { title: 'From', cell: ({ host }) => (host === '*' ? <span class="muted">Anywhere</span> : <Text value={host} />) }
]

export function Acls({ access: { acls, hasAuthorizer, superUsers, denied } }: { readonly access: AccessResponse }) {
  const deleted = useSignal<Rule | undefined>(undefined)
  if (!hasAuthorizer) return <NoAuthorizer />
  const actions = actionColumn<Rule>((rule) => (
    <Button
      small
      changes
      label={`Delete: ${ruleText(rule)}`}
      denied={denied.change}
      onClick={() => (deleted.value = rule)}
    >
      Delete
    </Button>
  ))
  return (
    <>
      {acls.length === 0 ? (
        <Empty title="No ACLs yet">Use “Grant access” to add the ACLs that a consumer or a producer needs.</Empty>
      ) : (
        <SearchedTable
          label="ACLs"
          noun="rule"
          hint="Find a user or resource"
          columns={[...columns, actions]}
          rows={rulesOf(acls)}
          rowKey={({ key }) => key}
          words={(rule) => [ruleText(rule)]}
        />
      )}
      {superUsers.length > 0 && (
        <small>
          Super users need no ACL: <Text value={superUsers.join('; ')} />
        </small>
      )}
      {dialogFor(deleted, (rule) => (
        <DeleteRule rule={rule} />
      ))}
    </>
  )
}

function NoAuthorizer() {
  return (
    <Empty title="All operations are allowed">
      <p>
        The cluster has no authorizer. To use ACLs, list the administrators in <code>super.users</code> and add this
        line to the config of each broker.
      </p>
      <Command line="authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer" />
    </Empty>
  )
}

function DeleteRule({ rule }: { readonly rule: Rule }) {
  const chosen = useSignal(rule.acls)
  const acls = chosen.value
  const losses = useLosses(acls.length === 0 ? undefined : { remove: acls })
  const choose = (acl: AclEntry) => (isChosen: boolean) =>
    (chosen.value = isChosen ? [...acls, acl] : acls.filter((other) => other !== acl))
  async function remove(): Promise<void> {
    const removed = await deleteAcls(acls)
    notify(`Deleted ${plural(removed.length, 'ACL')} of ${rule.principal}.`, { undo: () => addAcls(removed) })
  }
  return (
    <ActDialog
      title={`Delete ACLs of ${rule.principal}`}
      act={`Delete ${plural(acls.length, 'ACL')}`}
      danger
      disabled={losses.isPending}
      command={aclCommands('remove', acls).join('\n')}
      onAct={remove}
    >
      {rule.acls.length > 1 && (
        <div class="toolbar" role="group" aria-label="Operations">
          {rule.acls.map((acl) => (
            <Checkbox key={acl.operation} label={acl.operation} value={acls.includes(acl)} onChange={choose(acl)} />
          ))}
        </div>
      )}
      <RuleSentences acls={acls} />
      {rule.deny && (
        <Status tone="warn">The operations that this ACL denies will be permitted if another ACL allows them.</Status>
      )}
      <Losses preview={losses} />
    </ActDialog>
  )
}
