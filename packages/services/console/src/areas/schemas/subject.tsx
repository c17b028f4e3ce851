import type { SubjectResponse } from '@gregor/console-api/responses'
import {
  Callout,
  DialogButton,
  Facts,
  Loaded,
  Page,
  type PageProps,
  path,
  TextLink,
  useResource,
  withQuery
} from '../../ui/index.ts'
import { ChangeLevel } from './change-level.tsx'
import { DeleteSchema } from './delete-schema.tsx'
import { Register } from './register.tsx'
import { Version } from './version.tsx'
import { typeNames } from './words.tsx'

export function Subject({ params: { subject } }: PageProps<'subject'>) {
  const resource = useResource<SubjectResponse>(withQuery('subject', { subject }), { everyMs: 10_000 })
  const { data } = resource
  return (
    <Page title={subject} parent={{ label: 'Schemas', href: '#/schemas' }} actions={data && <Actions {...data} />}>
      <Loaded resource={resource}>
        {(response) => (
          <>
            <Summary {...response} />
            <Version of={response} />
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Actions({ subject, latest, ownLevel, deleted, denied }: SubjectResponse) {
  return (
    <>
      <DialogButton denied={denied.configure} dialog={<ChangeLevel subject={subject} own={ownLevel} />}>
        Compatibility
      </DialogButton>
      <DialogButton
        kind="danger"
        denied={denied.delete}
        dialog={<DeleteSchema subject={subject} permanent={deleted} isAll />}
      >
        {deleted ? 'Purge subject' : 'Delete subject'}
      </DialogButton>
      <DialogButton kind="primary" icon="plus" denied={denied.register} dialog={<Register after={latest} />}>
        New version
      </DialogButton>
    </>
  )
}

function Summary({ latest, level, ownLevel, mode, topic, deleted }: SubjectResponse) {
  return (
    <>
      {deleted && (
        <Callout tone="warn">
          <strong>This subject is deleted.</strong> Its ids still work, so existing records stay readable. “New version”
          restores the subject.
        </Callout>
      )}
      <Facts
        facts={{
          Type: typeNames[latest.schemaType],
          'Latest version': latest.version,
          Compatibility: (
            <>
              {level} {ownLevel === null && <small>default</small>}
            </>
          ),
          Mode: mode === 'READWRITE' ? undefined : mode,
          Topic: topic === null ? undefined : <TextLink href={path`#/topics/${topic}`} value={topic} />
        }}
      />
    </>
  )
}
