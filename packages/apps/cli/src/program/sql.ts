import { type Command, Option } from 'commander'
import { adminOption, clusterAction, clusterCommand, family } from './shared.ts'

export function addSql(program: Command): void {
  const sql = family(program, 'sql', 'query topics with SQL, and create continuous queries').addHelpText(
    'after',
    '\nThe default subcommand is run, as in gregor sql "SHOW TABLES". To list its options, use gregor sql run --help.'
  )
  const run = clusterCommand(
    sql,
    'run',
    'run SQL statements, or open a prompt; with --json, print one JSON object per row. Stops at the first statement that fails',
    { isDefault: true }
  )
    .argument(
      '[statements]',
      'SQL statements, separated by semicolons; default: standard input, or a prompt in a terminal'
    )
    .option('--file <file>', 'read the statements from this file')
    .addOption(new Option('--csv', 'print CSV with a header line').conflicts('json'))
    .option('-f, --follow', 'keep updating the result of the last statement until Ctrl-C')
    .addOption(
      new Option(
        '--dry-run',
        'change nothing, and show what each CREATE would do, including the rows that it would write'
      ).conflicts('follow')
    )
    .addOption(adminOption())
    .action(
      clusterAction(async () => {
        const [{ sql: runSql }, { sqlTerminal }] = await Promise.all([
          import('../commands/sql/sql.ts'),
          import('../io/sql-terminal.ts')
        ])
        return runSql.bind(undefined, sqlTerminal())
      })
    )
  acceptLeadingComment(run)
  clusterCommand(
    sql,
    'verify',
    'compare a materialized view with its SELECT; exits with 1 unless they are equal or repaired'
  )
    .argument('<name>', 'the materialized view')
    .option('--repair', 'if rows differ, compute the view again and write those rows')
    .option('--accept-loss', 'with --repair: repair even if the view loses what it has counted from expired input')
    .addOption(adminOption())
    .action(clusterAction(async () => (await import('../commands/sql/verify.ts')).verify))
  clusterCommand(sql, 'replay', 'run the records that a continuous query has rejected through it again')
    .argument('<name>', 'the continuous query')
    .option('--discard', 'do not replay the records, but accept that the result lacks them')
    .addOption(adminOption())
    .action(
      clusterAction(async () => {
        const [{ replay }, { sqlTerminal }] = await Promise.all([
          import('../commands/sql/replay.ts'),
          import('../io/sql-terminal.ts')
        ])
        return replay.bind(undefined, sqlTerminal())
      })
    )
  clusterCommand(sql, 'flink', 'print a continuous query as Flink SQL, or hand it over to Apache Flink')
    .argument('<name>', 'the continuous query; with --select, the output topic')
    .option('--gateway <url>', "pause the query, and submit the job to Flink's SQL gateway at this URL")
    .option('--select <select>', 'translate this SELECT instead of an existing query')
    .option('--key <columns>', 'with --select: keep one row for each value of these columns, as a view does')
    .option(
      '--kafka-properties <file>',
      "properties for Flink's Kafka clients, such as bootstrap.servers and credentials"
    )
    .addOption(adminOption())
    .action(
      clusterAction(async () => {
        const [{ flink }, { flinkGateway }] = await Promise.all([
          import('../commands/sql/flink.ts'),
          import('../io/flink-gateway.ts')
        ])
        return flink.bind(undefined, flinkGateway)
      })
    )
}

/** Commander reads every word that starts with `--` as an option. A leading space makes it an argument. */
function acceptLeadingComment(command: Command): void {
  const parse = command.parseOptions.bind(command)
  command.parseOptions = (words) => parse(words.map((word) => (/^--(?:[^=]*\s|.*\n)/.test(word) ? ` ${word}` : word)))
}
