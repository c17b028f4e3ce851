import { useSignal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { currentPath, Loading, notices, session } from '../ui/index.ts'
import { Help } from './help.tsx'
import { Login } from './login.tsx'
import { ConnectionNotice, Notices } from './notices.tsx'
import { Router } from './router.tsx'
import { Sidebar } from './sidebar.tsx'

export function App() {
  const wantsLogin = useSignal(false)
  const principal = session.value?.principal
  // The next user must not be able to see or undo the previous user's changes.
  useLayoutEffect(() => void (notices.value = []), [principal])
  if (principal === undefined || principal === null || wantsLogin.value) {
    return (
      <>
        <ConnectionNotice />
        {principal === undefined ? (
          <Loading />
        ) : (
          <Login isOptional={principal !== null} onDone={() => (wantsLogin.value = false)} />
        )}
      </>
    )
  }
  return (
    <div class="frame" key={principal}>
      <Sidebar onLogIn={() => (wantsLogin.value = true)} />
      <div>
        <ConnectionNotice />
        <Content />
        <Notices />
      </div>
      <Help />
    </div>
  )
}

/** On navigation, resets both the scroll position and the keyboard focus to the top. */
function Content() {
  const main = useRef<HTMLElement>(null)
  const isFirst = useRef(true)
  useLayoutEffect(() => {
    if (!isFirst.current) main.current?.focus({ preventScroll: true })
    isFirst.current = false
    scrollTo(0, 0)
  }, [currentPath.value])
  return (
    <main ref={main} tabIndex={-1}>
      <Router />
    </main>
  )
}
