import type { SubjectRow, SubjectsResponse, SubjectVersion } from '@gregor/console-api/responses'
import {
  Badge,
  type Column,
  Command,
  DialogButton,
  Empty,
  Facts,
  Loaded,
  Page,
  path,
  query,
  SearchedTable,
  Text,
  TextLink,
  useResource,
  useSettled
} from '../../ui/index.ts'
import { ChangeLevel } from './change-level.tsx'
import { Register } from './register.tsx'
import { typeNames, VersionLinks } from './words.tsx'

const columns: readonly Column<SubjectRow>[] = [
  {
    title: 'Subject',
    sortBy: ({ subject }) => subject,
    cell: ({ subject, deleted }) => (
      <>
        <TextLink href={path`#/schemas/${subject}`} value={subject} /> {deleted && <Badge tone="warn">deleted</Badge>}
      </>
    )
  },
  {
    title: 'Type',
    sortBy: ({ schemaType }) => schemaType,
    cell: ({ schemaType }) => <Badge>{typeNames[schemaType]}</Badge>
  },
  { title: 'Compatibility', sortBy: ({ level }) => level, cell: ({ level }) => <Text mono value={level} /> },
  { title: 'Latest version', kind: 'number', sortBy: ({ version }) => version, cell: ({ version }) => version },
  { title: 'Id', kind: 'number', sortBy: ({ id }) => id, cell: ({ id }) => id }
]

export function SubjectList() {
  const resource = useResource<SubjectsResponse>('subjects', { everyMs: 10_000 })
  const { data } = resource
  const actions = data && (
    <>
      <DialogButton denied={data.denied.configure} dialog={<ChangeLevel own={data.level} />}>
        Default compatibility
      </DialogButton>
      <DialogButton kind="primary" icon="plus" dialog={<Register />}>
        Register schema
      </DialogButton>
    </>
  )
  return (
    <Page title="Schemas" summary="Record formats and the rules for changing them." actions={actions}>
      <Loaded resource={resource}>
        {(response) => (response.subjects.length === 0 ? <NoSubjects {...response} /> : <Subjects {...response} />)}
      </Loaded>
    </Page>
  )
}

function Subjects({ subjects }: SubjectsResponse) {
  // Also search by id, because a record may carry the id of an old version that is not in the list.
  const id = useSettled(/^\d{1,9}$/.exec(query.value.get('search')?.trim() ?? '')?.[0])
  const { data: places = [] } = useResource<SubjectVersion[]>(id && path`schema-ids/${id}`, { everyMs: 0 })
  const words = ({ subject }: SubjectRow): string[] =>
    places.some((place) => place.subject === subject) ? [subject, id!] : [subject]
  const rows = subjects.toSorted((a, b) => Number(a.deleted) - Number(b.deleted))
  return (
    <>
      <SearchedTable
        label="Subjects"
        noun="subject"
        hint="Find a subject or id"
        columns={columns}
        rows={rows}
        rowKey={({ subject }) => subject}
        words={words}
      />
      {places.length > 0 && <Facts list facts={{ [`The schema with id ${id}`]: <VersionLinks versions={places} /> }} />}
    </>
  )
}

function NoSubjects({ isFiltered }: SubjectsResponse) {
  return (
    <Empty title={isFiltered ? 'No schemas are visible to you' : 'No schemas yet'}>
      {isFiltered && <p>You need the Describe permission on a subject's topic to see the subject.</p>}
      <p>
        Register a schema here, or add this setting to your serializers. A serializer registers its schema when it
        writes its first record.
      </p>
      <Command line={`schema.registry.url=${new URL('..', location.href).href.slice(0, -1)}`} />
    </Empty>
  )
}
