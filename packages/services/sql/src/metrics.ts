import { defineMetrics } from '@gregor/base'

export const sqlMetrics = defineMetrics({
  statements: {
    name: 'gregor_sql_statements_total',
    type: 'counter',
    help: 'SQL statements that this broker ran, by result: ok, cancelled, or the kind of error, such as syntax or limit.',
    labels: ['result']
  },
  running: {
    name: 'gregor_sql_running_queries',
    type: 'gauge',
    help: 'Number of SQL queries that currently count against sql.max.concurrent.queries.'
  }
})
