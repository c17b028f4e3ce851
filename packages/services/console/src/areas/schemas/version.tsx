import type { SchemaVersionResponse, SubjectResponse } from '@gregor/console-api/responses'
import {
  CopyButton,
  DialogButton,
  Facts,
  Loaded,
  query,
  type Resource,
  Select,
  setQuery,
  TextBlock,
  useResource,
  withQuery
} from '../../ui/index.ts'
import { DeleteSchema } from './delete-schema.tsx'
import { Diff } from './diff.tsx'
import { VersionLinks } from './words.tsx'

function useVersion(subject: string, version: number | undefined): Resource<SchemaVersionResponse> {
  return useResource(version === undefined ? undefined : withQuery('subject/version', { subject, version }), {
    everyMs: 0
  })
}

/** Shows one version of a subject, optionally compared with another. Both version numbers are stored in the URL. */
export function Version({ of: { subject, versions, latest, denied } }: { readonly of: SubjectResponse }) {
  const find = (number: unknown) => versions.find(({ version }) => version === Number(number))
  const shown = find(query.value.get('version')) ?? find(latest.version)!
  const others = versions.filter((other) => other !== shown)
  const compared = others.find((other) => other === find(query.value.get('against')))
  const resource = useVersion(subject, shown.version)
  const against = useVersion(subject, compared?.version)
  return (
    <>
      <div class="toolbar">
        <Select
          label="Version"
          options={optionsOf(versions)}
          value={String(shown.version)}
          onChange={(version) => setQuery({ version })}
        />
        <Select
          label="Compare with"
          disabled={others.length === 0}
          options={[['', 'Nothing'], ...optionsOf(others)]}
          value={String(compared?.version ?? '')}
          onChange={(version) => setQuery({ against: version || undefined })}
        />
        <div class="row push">
          {resource.data && <CopyButton label="Copy schema" text={resource.data.schema} />}
          <DialogButton
            small
            denied={denied.delete}
            dialog={
              <DeleteSchema
                subject={subject}
                version={shown.version}
                permanent={shown.deleted}
                isAll={others.length === 0}
              />
            }
          >
            {shown.deleted ? 'Purge' : 'Delete'} version {shown.version}
          </DialogButton>
        </div>
      </div>
      <Loaded resource={resource}>
        {(version) => (
          <>
            <Relations {...version} />
            {compared === undefined ? (
              <TextBlock label="Schema" value={version.schema} />
            ) : (
              <Loaded resource={against}>{(other) => <Diff before={other} after={version} />}</Loaded>
            )}
          </>
        )}
      </Loaded>
    </>
  )
}

function optionsOf(versions: SubjectResponse['versions']): (readonly [string, string])[] {
  return versions
    .toReversed()
    .map(({ version, deleted }) => [String(version), `Version ${version}${deleted ? ', deleted' : ''}`])
}

function Relations({ id, guid, references, referencedBy, sameAs }: SchemaVersionResponse) {
  const links = (versions: typeof sameAs) => (versions.length === 0 ? undefined : <VersionLinks versions={versions} />)
  return (
    <Facts
      list
      facts={{
        Id: (
          <>
            <strong>{id}</strong> {guid !== undefined && <small>GUID {guid}</small>}
          </>
        ),
        'Same id in': links(sameAs),
        'Refers to': links(references),
        'Referenced by': links(referencedBy) ?? 'No other schema'
      }}
    />
  )
}
