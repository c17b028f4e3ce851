import type { SchemaKind, SubjectVersion } from '@gregor/console-api/responses'
import { commandLine, path, session, Text } from '../../ui/index.ts'

export const typeNames: Readonly<Record<SchemaKind, string>> = {
  AVRO: 'Avro',
  JSON: 'JSON Schema',
  PROTOBUF: 'Protobuf'
}

const versionAddress = ({ subject, version }: SubjectVersion): string => path`#/schemas/${subject}?version=${version}`

export function VersionLinks({ versions }: { readonly versions: readonly SubjectVersion[] }) {
  return (
    <span class="name-links">
      {versions.map((place) => (
        <a key={versionAddress(place)} href={versionAddress(place)}>
          <Text value={place.subject} /> v{place.version}
        </a>
      ))}
    </span>
  )
}

/** The registry shares the console's port. If `body` is a string, it is the name of a file that contains the body. */
export function curl(method: string, address: string, body?: object | string): string {
  const { canLogIn = false, principal } = session.value ?? {}
  const login = canLogIn && principal !== 'User:ANONYMOUS' ? ['-u', principal?.replace(/^User:/, '')] : []
  const data = body === undefined ? [] : ['--json', typeof body === 'string' ? `@${body}` : JSON.stringify(body)]
  return commandLine('curl', ...login, '-X', method, ...data, new URL('..', location.href).href + address)
}
