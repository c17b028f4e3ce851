import { render } from 'preact'
import { App } from './app/app.tsx'
import { onKey } from './app/keys.ts'
import { theme, watchConnection } from './ui/index.ts'

theme.subscribe((chosen) => (document.documentElement.dataset['theme'] = chosen))
document.addEventListener('keydown', onKey)
watchConnection()
render(<App />, document.body)
