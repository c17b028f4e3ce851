import type { AccessResponse, AccessVerdict } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import { bound, Callout, Previewed, Text, TextField, usePreview } from '../../ui/index.ts'
import type { Permission } from './purposes.ts'
import { PermissionFields } from './right-fields.tsx'
import { knownPrincipals } from './rules.ts'

export function Question({ access }: { readonly access: AccessResponse }) {
  const who = useSignal('')
  const permission = useSignal<Permission>({ operation: 'Write', resource: 'topic' })
  const name = useSignal('')
  const host = useSignal('')
  const hasName = permission.value.resource !== 'cluster'
  const asked = {
    ...permission.value,
    principal: who.value.trim(),
    name: hasName ? name.value.trim() : undefined,
    host: host.value.trim() || undefined
  }
  const verdict = usePreview<AccessVerdict>(
    'access/check',
    asked.principal === '' || asked.name === '' ? undefined : asked
  )
  return (
    <section class="card stack" aria-label="Check a permission">
      <h2>Is a user allowed to do this?</h2>
      <div class="columns access-question">
        <TextField label="User" placeholder="alice" suggestions={knownPrincipals(access)} {...bound(who)} />
        <PermissionFields permission={permission} />
        <TextField label="Name" placeholder={hasName ? 'orders' : ''} disabled={!hasName} {...bound(name)} />
        <TextField label="From address" placeholder="Any" {...bound(host)} />
      </div>
      <div role="status">
        <Previewed preview={verdict} idle="As you type, the result appears along with the rule that determined it.">
          {(response) => <Verdict {...response} />}
        </Previewed>
      </div>
    </section>
  )
}

function Verdict({ allowed, sentence, reason, exceptFrom }: AccessVerdict) {
  return (
    <Callout tone={allowed ? 'ok' : 'warn'}>
      <p>
        <strong>
          {allowed ? 'Yes.' : 'No.'} <Text value={sentence} />
        </strong>
      </p>
      <Text value={reason} />{' '}
      {exceptFrom.length > 0 && (
        <Text value={`From ${exceptFrom.join(', ')}, the operation is ${allowed ? 'denied' : 'allowed'}.`} />
      )}
    </Callout>
  )
}
