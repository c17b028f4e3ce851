import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { chromium } from 'playwright-core'

/** The headless shell comes first, because it has the same engine and needs a quarter less CPU time. */
const names = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome']

const unwanted = [
  // This feature makes each window load extra pages for the address bar, which takes longer than most tests.
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  'WebUIOmniboxFullPopup',
  'PreloadTopChromeWebUI',
  'SpareRendererForSitePerProcess',
  // This list replaces Playwright's own list, so it repeats the Playwright entries that the tests need.
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'AimEnabled',
  'HttpsFirstBalancedModeAutoEnable',
  'NetworkTimeServiceQuerying',
  'PreconnectToSearch',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'OptimizationHints',
  'PaintHolding'
]

/** Starts the browser that CHROMIUM names, or else the Chromium on the PATH. The browser cannot reach other hosts. */
export function launchChromium() {
  const directories = (process.env.PATH ?? '').split(delimiter)
  const executablePath =
    process.env.CHROMIUM ??
    names.flatMap((name) => directories.map((directory) => join(directory, name))).find(existsSync)
  if (executablePath === undefined) {
    throw new Error('Chromium is not on the PATH: run scripts/install/chromium.sh, or set CHROMIUM to its path')
  }
  return chromium.launch({
    executablePath,
    args: [
      '--disable-gpu',
      '--disable-software-rasterizer',
      `--disable-features=${unwanted.join()}`,
      '--disable-quic',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      '--no-first-run',
      '--no-proxy-server',
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost',
      '--disable-lcd-text',
      '--font-render-hinting=none'
    ]
  })
}
