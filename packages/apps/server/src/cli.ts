import { version } from '@gregor/base/version'
import { addCommandsFor, addMigrate, addOperatorCommands } from '@gregor/cli'
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander'
import type { DevOptions } from './dev/command.ts'
import { ignoreClosedOutput } from './io/lifecycle/closed-output.ts'
import { commitNativeMemoryOnDemand } from './tuning/io/native-allocator.ts'
import type { RecoverOptions } from './recover/command.ts'

const USAGE_EXIT_CODE = 2

/** Runs the `gregor` command with `argv` (as in process.argv) and sets the exit code. Commands are loaded lazily. */
export async function main(argv: readonly string[]): Promise<void> {
  // A broker opens its output itself, which fails if `process.stdout` has already opened it.
  if (argv[2] !== 'server' || argv.some((word) => ['--check', '--help', '-h'].includes(word))) ignoreClosedOutput()
  try {
    // Skip defining the operator commands when starting a broker, so that it starts faster.
    const program = argv[2] === 'server' ? brokerCommands() : gregorProgram()
    await addCommandsFor(program, argv.slice(2))
    await program.parseAsync([...argv])
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    process.exitCode = error.exitCode === 0 ? 0 : USAGE_EXIT_CODE
  }
}

export function gregorProgram(): Command {
  const program = brokerCommands()
  addMigrate(program, async (options) => (await import('./migrate-command.ts')).runMigrate(options))
  addOperatorCommands(program)
  return program
}

function brokerCommands(): Command {
  const program = new Command('gregor')
    .description("A distributed log that speaks Apache Kafka's protocol.")
    .version(version)
    // Throw errors instead of exiting. Set this before adding the subcommands, so that they inherit it.
    .exitOverride()
    .configureOutput({ outputError: (text, write) => write(inOneLine(text)) })
  program
    .command('server')
    .description('run one or more brokers in the foreground, using a Kafka server.properties file')
    .argument('<file>', 'a server.properties file in the format used by Apache Kafka in KRaft mode')
    .option('--check', 'summarize the config file and list its errors, without starting a broker')
    .addOption(new Option('--of-host <id>', 'run as a child process of `gregor server`').hideHelp())
    .action(async (file: string, { check, ...options }: { readonly check?: true; readonly ofHost?: string }) => {
      if (check === true) {
        const { checkConfig } = await import('./check-command.ts')
        process.exitCode = await checkConfig(file, (text) => console.log(text))
      } else {
        commitNativeMemoryOnDemand()
        const { runServer } = await import('./server-command.ts')
        process.exitCode = await runServer(file, options)
      }
    })
  program
    .command('dev')
    .description('run a cluster of local brokers in the foreground')
    .addOption(numberOption('--brokers <count>', 'number of brokers', 3).env('GREGOR_BROKERS'))
    .addOption(new Option('--host <address>', 'address to listen on').default('127.0.0.1').env('GREGOR_HOST'))
    .addOption(numberOption('--port <port>', 'first port for Kafka clients', 9092).env('GREGOR_PORT'))
    .addOption(
      numberOption('--rpc-port <port>', 'first port for traffic between brokers', 19_092).env('GREGOR_RPC_PORT')
    )
    .addOption(numberOption('--admin-port <port>', 'first port for metrics', 9644).env('GREGOR_ADMIN_PORT'))
    .addOption(new Option('--data <folder>', 'data directory').default('./data').env('GREGOR_DATA'))
    .addOption(
      new Option('--file-roots <folders>', 'comma-separated directories that connectors may use').env(
        'GREGOR_FILE_ROOTS'
      )
    )
    .action(async (options: DevOptions) => {
      const { runDevCluster } = await import('./dev/command.ts')
      process.exitCode = await runDevCluster(options, (line) => console.log(line))
    })
  program
    .command('recover-quorum')
    .description('make a stopped controller the only voter, after a majority of voters have lost their disks')
    .argument('<file>', 'the server.properties of a controller that still has its metadata log')
    .option('--dry-run', 'only show what may be lost; this option can be used while the controller is running')
    .option('--accept-loss', 'recover even if a majority of the voters may still have their disks')
    .option('--json', 'print one JSON document')
    .action(async (file: string, options: RecoverOptions) => {
      const { runRecoverQuorum } = await import('./recover/command.ts')
      process.exitCode = await runRecoverQuorum(file, options)
    })
  return program
}

/** Formats a usage error from commander like any other error. Commander may add a suggestion on a second line. */
function inOneLine(text: string): string {
  const output = text
    .trim()
    .replace(/^error: /, '')
    .replaceAll(/\s*\n\s*/g, ' ')
  return `gregor: ${output.replace(/\.$/, '')}; see --help\n`
}

function numberOption(flags: string, description: string, value: number): Option {
  return new Option(flags, description).default(value).argParser((text) => {
    const parsed = Number(text)
    if (!Number.isInteger(parsed) || parsed < 1 || parsed > 65_535)
      throw new InvalidArgumentError('expected a whole number')
    return parsed
  })
}
