import { afterAll, afterEach, beforeAll, expect } from '@jest/globals'
import type { LocalCluster } from '@gregor/server'
import type { Browser, BrowserContext, Page } from 'playwright-core'
import { launchChromium } from '../../../scripts/tools/chromium.mjs'
import { urlOf } from '../../support/clients/http.ts'

/** Returns the URL of a console page on a broker, for example `consoleUrl(cluster, '/topics')`. */
export function consoleUrl(cluster: Pick<LocalCluster, 'layout'>, path = '/', broker = 1): string {
  return `${urlOf(cluster, broker)}/console/#${path}`
}

/**
 * Shares one browser between the tests of a file. Each call to `open` returns a tab without cookies or stored settings.
 * A test fails if one of its tabs contacts another origin, violates the content security policy, logs an error, has an
 * unhandled rejection, or receives status 500.
 */
export function useBrowser(): { readonly open: (url: string) => Promise<Page> } {
  let browser: Browser
  const contexts: BrowserContext[] = []
  const faults: string[] = []

  beforeAll(async () => {
    browser = await launchChromium()
  })
  afterEach(async () => {
    await Promise.all(contexts.splice(0).map((context) => context.close()))
    expect(faults.splice(0)).toEqual([])
  })
  afterAll(() => browser.close())

  return {
    async open(url) {
      const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, timezoneId: 'UTC' })
      contexts.push(context)
      context.setDefaultTimeout(45_000)
      await watch(context, new URL(url).origin, (fault) => faults.push(fault))
      const page = await context.newPage()
      await page.goto(url)
      return page
    }
  }
}

async function watch(context: BrowserContext, origin: string, report: (fault: string) => void): Promise<void> {
  await context.addInitScript(
    `addEventListener('securitypolicyviolation', (event) => console.error('violates ' + event.violatedDirective))`
  )
  context.on('request', (request) => {
    if (new URL(request.url()).origin !== origin) report(`asked another origin: ${request.url()}`)
  })
  context.on('response', (response) => {
    const isMissingFile = response.status() === 404 && !/\/(?:api|admin\/v1|connect)\//.test(response.url())
    if (response.status() === 500 || isMissingFile) report(`status ${response.status()} of ${response.url()}`)
  })
  context.on('console', (message) => {
    // Chromium logs every failed request, even if the page handles the failure.
    if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) report(message.text())
  })
  context.on('weberror', (event) => report(event.error().stack ?? event.error().message))
  context.on('dialog', (dialog) => {
    report(`a script opened a dialog: ${dialog.message()}`)
    void dialog.dismiss()
  })
}

export async function logIn(page: Page, user: string, password: string): Promise<void> {
  await page.getByLabel('User', { exact: true }).fill(user)
  await page.getByLabel('Password').fill(password)
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'Log out' }).waitFor()
}

/** Navigates to another console page without reloading. */
export async function goTo(page: Page, path: string): Promise<void> {
  await page.goto(new URL(`#${path}`, page.url()).href)
}
