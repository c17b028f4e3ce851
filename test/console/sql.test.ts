// Tests the SQL page and the jobs page. The tests run in order.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Page } from 'playwright-core'
import { blocksOf } from '../docs/blocks.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { urlOf } from '../support/clients/http.ts'
import { repository } from '../support/sources.ts'
import { consoleUrl, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { cellsOf, enter, field, follow, press, sees } from './support/find.ts'

const browser = useBrowser()
let cluster: TestCluster
const markup = '<img src=x onerror=alert(1)>'

async function write(topic: string, ...values: readonly string[]): Promise<void> {
  for (const body of values) {
    const response = await fetch(`${urlOf(cluster, 1)}/v1/topics/${topic}`, { method: 'POST', body })
    expect(response.ok).toBe(true)
  }
}

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1 })
  for (const topic of ['shop-orders', 'pageviews'])
    await callOperation(cluster, 'topics create', { topic, partitions: 1 })
  await write('shop-orders', '{"item":"=1+1","cents":9007199254740993}', `{"item":"${markup}","cents":5}`, '{broken')
  await write('pageviews', '{"page":"/home","ms":120}', '{"page":"/pricing","ms":340}')
}, 120_000)
afterAll(() => cluster?.dispose(), 60_000)

async function run(page: Page, script: string): Promise<void> {
  await field(page, 'Statements').fill(script)
  await page.keyboard.press('Control+Enter')
}

test('a topic can be opened as a query, and values are shown exactly and as literal text, including in CSV', async () => {
  const page = await browser.open(consoleUrl(cluster, '/topics/shop-orders'))
  await follow(page, 'Query with SQL')
  await press(page, 'Run')
  expect(await cellsOf(page, '=1+1')).toEqual(['=1+1', '9007199254740993'])
  expect(await cellsOf(page, markup)).toEqual([markup, '5'])
  await sees(page, /^3 rows in .*, from 3 records/)
  await sees(page.locator('.callout.warn'), /offset 2/)
  await checkPage(page, 'sql-result')
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Save 3 rows as CSV')])
  expect(await readFile(await download.path(), 'utf8')).toBe(
    `\uFEFFitem,cents\r\n'=1+1,9007199254740993\r\n${markup},5\r\n,\r\n`
  )
})

test('the statement of a link is in the editor before the page is drawn, so that no key press is lost', async () => {
  const page = await browser.open(consoleUrl(cluster, '/topics'))
  await page.getByRole('heading', { name: 'Topics' }).waitFor()
  const firstFrame = await page.evaluate(`new Promise((resolve) => {
    new MutationObserver(() => {
      const editor = document.querySelector('.editor textarea')
      const button = document.querySelector('.sql .toolbar button')
      if (editor !== null) requestAnimationFrame(() => resolve([editor.value, button.ariaDisabled]))
    }).observe(document.body, { childList: true, subtree: true })
    location.hash = '/sql?q=SELECT+1'
  })`)
  expect(firstFrame).toEqual(['SELECT 1', null])
})

test('the editor completes names, marks an error, and cancels a query', async () => {
  const page = await browser.open(consoleUrl(cluster, '/sql'))
  const editor = field(page, 'Statements')
  await editor.pressSequentially('FROM sho')
  await page.getByRole('option', { name: 'shop-orders' }).waitFor()
  await page.keyboard.press('Tab')
  await editor.pressSequentially(' SELECT ce')
  await page.getByRole('option', { name: 'cents BIGINT' }).waitFor()
  await page.keyboard.press('ArrowDown')
  await checkPage(page, 'sql-completion')
  await page.keyboard.press('Enter')
  expect(await editor.inputValue()).toBe('FROM "shop-orders" SELECT cents')

  await run(page, "SELECT ';';\nSELECT 1 FROM WHERE 2")
  await sees(page.getByRole('alert'), 'Line 2, column 15')
  expect(await page.locator('.editor mark').textContent()).toBe('WHERE')

  await run(page, 'SELECT sum(hash(range)) FROM range(1000000000000)')
  await press(page, 'Cancel')
  await sees(page, 'Cancelled.')
})

test('a result goes with its query, typed text stays, and the CSV has the order of the table', async () => {
  const page = await browser.open(consoleUrl(cluster, '/sql'))
  const editor = field(page, 'Statements')
  await run(page, "SELECT 'first' AS word")
  await cellsOf(page, 'first')
  await run(page, 'SELECT unnest([2, 3, 1]) AS n')
  await page.getByRole('columnheader').getByRole('button', { name: 'n' }).click()
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Save 3 rows as CSV')])
  expect(await readFile(await download.path(), 'utf8')).toBe('\uFEFFn\r\n3\r\n2\r\n1\r\n')

  await page.goBack()
  await page.getByRole('table', { name: 'Result' }).waitFor({ state: 'detached' })
  expect(await editor.inputValue()).toBe("SELECT 'first' AS word")

  const slow = 'SELECT sum(hash(range)) FROM range(1000000000000)'
  await editor.fill(slow)
  await follow(page, 'Topics')
  await page.getByRole('heading', { name: 'Topics' }).waitFor()
  await follow(page, 'SQL')
  expect(await editor.inputValue()).toBe(slow)
  await page.reload()
  expect(await editor.inputValue()).toBe(slow)

  await page.getByRole('button', { name: 'Run' }).dblclick({ delay: 50 })
  await press(page, 'Cancel')
  await sees(page, 'Cancelled.')
})

test('the chart has gaps where windows have no rows', async () => {
  const page = await browser.open(consoleUrl(cluster, '/sql'))
  await run(
    page,
    "SELECT TIMESTAMP '2026-01-01' + to_seconds(5 * n) AS t, 10 + n % 3 AS hits FROM range(40) AS r(n) WHERE n < 10 OR n = 15 OR n > 30"
  )
  const chart = page.getByRole('img', { name: 'hits at most 12' })
  await chart.locator('.u-over').hover()
  await sees(page.getByRole('region', { name: 'Chart' }).getByRole('listitem').first(), /–$/)
  await checkPage(page, 'sql-gaps')
})

test("the tutorial's live query keeps its table and chart up to date", async () => {
  const tutorial = blocksOf(await readFile(join(repository, 'docs/start/sql-tutorial.md'), 'utf8'))
  const page = await browser.open(consoleUrl(cluster, '/sql'))
  await field(page, 'Live').check()
  await run(page, tutorial.find(({ language }) => language === 'sql')!.text)
  expect(await cellsOf(page, '/pricing')).toEqual([expect.stringMatching(/:\d[05]Z$/), '/pricing', '1'])
  await write('pageviews', '{"page":"/docs","ms":1}')
  await page.getByRole('img', { name: '/docs at most 1, /home at most 1, /pricing at most 1' }).waitFor()
  await checkPage(page, 'sql-live')
  await press(page, 'Stop')
  await sees(page, 'no longer kept current')
})

test('a view appears as a job, which can be paused, resumed, restarted and deleted', async () => {
  const page = await browser.open(consoleUrl(cluster, '/sql'))
  await run(
    page,
    'CREATE MATERIALIZED VIEW totals AS SELECT item, sum(cents) AS cents FROM "shop-orders" GROUP BY item'
  )
  await follow(page, 'Show the jobs')
  await sees(page.getByRole('row'), /^totals\s*Running\s*Broker 1\s*0\s*[\d.]+ \w*B\s*1$/)
  await follow(page, 'totals')
  await sees(page, 'GROUP BY item')
  await checkPage(page, 'job')
  await press(page, 'Pause')
  await press(page, 'Resume')
  await sees(page, /^Running$/)
  await press(page, 'Restart')
  await sees(page, 'Restarting totals.')
  await press(page, 'Delete job')
  await enter(page, 'Type totals to confirm', 'totals')
  await page.keyboard.press('Enter')
  await sees(page, 'There are no jobs')
})
