import { Argument, type Command, InvalidArgumentError, Option } from 'commander'
import type { Reference } from '@gregor/registry'
import { adminOption, clusterAction, clusterCommand, family, wholeNumber } from './shared.ts'

const levels = ['backward', 'forward', 'full'].flatMap((level) => [level, `${level}_transitive`]).concat('none')

export function addSchemas(program: Command): void {
  const schemas = family(program, 'schemas', 'list, get, register, check and delete the schemas in the registry')
  const command = (name: string, description: string): Command =>
    clusterCommand(schemas, name, description).addOption(adminOption())
  const read = () => import('../commands/schemas/read.ts')
  const change = () => import('../commands/schemas/change.ts')
  command('list', 'list the subjects with their latest versions, or all versions of one subject')
    .addArgument(subject('[subject]'))
    .option('--deleted', 'include soft-deleted versions')
    .action(clusterAction(async () => (await read()).list))
  command('get', 'print a schema')
    .addArgument(subject('[subject]'))
    .argument('[version]', 'default: latest', version)
    .option('--id <id>', 'print the schema with this id', wholeNumber({ min: 1, max: 2 ** 31 - 1 }))
    .option('--deleted', 'also find soft-deleted versions')
    .action(clusterAction(async () => (await read()).get))
  withSchemaFile(command('register', 'add a schema as the next version of a subject')).action(
    clusterAction(async () => (await change()).register)
  )
  withSchemaFile(command('check', 'check whether a schema is compatible with a subject; exit with code 1 if it is not'))
    .option(
      '--against <version>',
      'compare with this version only; default: the versions that the compatibility level requires',
      version
    )
    .action(clusterAction(async () => (await change()).check))
  command('compatibility', 'show or change the compatibility level of a subject, or the default level')
    .addArgument(subject('[subject]'))
    .addOption(anyCase(new Option('--set <level>', 'the new level').choices(levels)))
    .addOption(new Option('--reset', 'remove the compatibility level, so that the default applies').conflicts('set'))
    .action(clusterAction(async () => (await change()).compatibility))
  command('delete', 'soft-delete a subject, or one of its versions')
    .addArgument(subject('<subject>'))
    .argument('[version]', 'default: all versions', version)
    .option('--permanent', 'delete permanently; records that use the schema may no longer be decodable')
    .action(clusterAction(async () => (await change()).remove))
}

const withSchemaFile = (command: Command): Command =>
  command
    .addArgument(subject('<subject>'))
    .argument('<file>', 'the file with the schema, or - for standard input')
    .addOption(
      anyCase(
        new Option(
          '--type <type>',
          "the schema type; by default, it is inferred from the file's name or content"
        ).choices(['avro', 'protobuf', 'json'])
      )
    )
    .option(
      '--reference <name=subject:version>',
      'a reference to another schema that this schema depends on; may be given several times',
      collectReference
    )
    .option('--normalize', 'normalize the schema first')

/** Rejects an empty subject (for example, from an unset shell variable), which would select the global config. */
const subject = (name: string): Argument =>
  new Argument(name, 'TOPIC-value for the values of a topic, or TOPIC-key for its keys').argParser((text) => {
    if (text.trim() === '') throw new InvalidArgumentError('Expected the name of a subject.')
    return text
  })

/** Makes an option case-insensitive. The registry prints these values in upper case, so users may type either case. */
function anyCase(option: Option): Option {
  const { parseArg } = option
  return option.argParser((text) => parseArg!(text.toLowerCase(), ''))
}

const version = (text: string): number | 'latest' =>
  text === 'latest' ? text : wholeNumber({ min: 1, max: 2 ** 31 - 1 })(text)

function collectReference(text: string, before: readonly Reference[] = []): readonly Reference[] {
  const [, name, named, number = 'latest'] = /^([^=]+)=(.+?)(?::(\d+|latest))?$/.exec(text) ?? []
  if (name === undefined) throw new InvalidArgumentError('Expected name=subject:version, as in common.proto=common:1.')
  return [...before, { name, subject: named!, version: number === 'latest' ? -1 : Number(number) }]
}
