import { useSignal } from '@preact/signals'
import { api, Badge, Button, currentPath, Icon, session, Text } from '../ui/index.ts'
import { areaOf, navigation } from './areas.ts'
import { Brand } from './brand.tsx'
import { isHelpOpen } from './keys.ts'

export function Sidebar({ onLogIn }: { readonly onLogIn: () => void }) {
  const isOpen = useSignal(false)
  const current = areaOf(currentPath.value)
  return (
    <header class={isOpen.value ? 'sidebar open' : 'sidebar'}>
      <button type="button" class="skip button" onClick={() => document.querySelector('main')?.focus()}>
        Skip to content
      </button>
      <div class="sidebar-top">
        <Brand />
        <Button kind="quiet" icon="menu" expanded={isOpen.value} onClick={() => (isOpen.value = !isOpen.value)}>
          Menu
        </Button>
      </div>
      <nav aria-label="Main">
        {navigation.map(({ heading, areas }) => (
          <div key={heading}>
            {heading && <p>{heading}</p>}
            {areas.map((area) => (
              <a
                key={area.path}
                href={`#${area.path}`}
                aria-current={area === current ? 'page' : undefined}
                onClick={() => (isOpen.value = false)}
              >
                <Icon name={area.icon} />
                {area.title}
              </a>
            ))}
          </div>
        ))}
      </nav>
      <div class="sidebar-foot">
        <Button kind="quiet" icon="settings" onClick={() => (isHelpOpen.value = true)}>
          Settings and shortcuts
        </Button>
        <Account onLogIn={onLogIn} />
      </div>
    </header>
  )
}

function Account({ onLogIn }: { readonly onLogIn: () => void }) {
  if (session.value === undefined) return null
  const { principal, canLogIn, readOnly, nodeId, clusterId, version } = session.value
  const user = principal === 'User:ANONYMOUS' ? undefined : principal?.replace(/^User:/, '')
  return (
    <div class="account">
      <div class="row">
        <Text strong value={user ?? 'Anonymous'} />
        {canLogIn && (
          <Button small onClick={user === undefined ? onLogIn : () => api.delete('session')}>
            {user === undefined ? 'Log in' : 'Log out'}
          </Button>
        )}
      </div>
      <small title={`Cluster ${clusterId}`}>
        Broker {nodeId} · version {version}
      </small>
      {readOnly && (
        <p>
          <Badge>read-only</Badge>
        </p>
      )}
    </div>
  )
}
