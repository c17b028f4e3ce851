import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import type { ConnectorConfig, Validation } from '@gregor/admin/connect'
import { api, type ApiError, asApiError, path, useSettled } from '../../ui/index.ts'

async function validate(config: ConnectorConfig, connects: boolean, abort?: AbortSignal): Promise<Validation> {
  const url = path`/connect/connector-plugins/${config['connector.class']!.trim()}/config/validate?connect=`
  return (await api.open('PUT', `${url}${connects}`, config, abort)).json() as Promise<Validation>
}

export const entryOf = (validation: Validation | undefined, key: string) =>
  validation?.configs.find(({ value }) => value.name === key)

/**
 * Holds a config while it is edited. After each change, the broker validates the config without connecting to the
 * external system. The result also lists the keys of the chosen converters and transforms. `check` validates the config
 * and also tests the connection.
 */
export function useDraft(initial: ConnectorConfig) {
  const config = useSignal(initial)
  const live = useSignal<Validation | undefined>(undefined)
  const failure = useSignal<ApiError | undefined>(undefined)
  const attempt = useSignal(0)
  const checked = useSignal<{ config: ConnectorConfig; validation: Validation } | undefined>(undefined)
  const settled = useSettled(config.value)
  useEffect(() => {
    const outdated = new AbortController()
    validate(settled, false, outdated.signal).then(
      (validation) => (live.value = validation),
      (error: unknown) => outdated.signal.aborted || (failure.value = asApiError(error))
    )
    return () => outdated.abort()
  }, [settled, attempt.value])

  const verdict = checked.value?.config === config.value ? checked.value.validation : undefined
  return {
    config: config.value,
    resource: {
      ...(live.value ? { data: live.value } : failure.value && { error: failure.value }),
      isStale: false,
      reload: () => void attempt.value++
    },
    /** The result of `check`, if nothing has changed since. */
    verdict,
    set(key: string, value: string): void {
      const others = Object.entries(config.value).filter(([name]) => name !== key)
      config.value = Object.fromEntries(value === '' ? others : [...others, [key, value]])
    },
    async check(): Promise<Validation> {
      const sent = config.value
      const validation = await validate(sent, true)
      checked.value = { config: sent, validation }
      return validation
    },
    /** An empty field shows no error before the first check. */
    problemsOf(key: string): { error: string | undefined; warning: string | undefined } {
      const isShown = checked.value !== undefined || key in config.value
      const value = isShown ? entryOf(verdict ?? live.value, key)?.value : undefined
      return { error: value?.errors.join(' ') || undefined, warning: value?.gregor.warnings.join(' ') || undefined }
    }
  }
}

export type Draft = ReturnType<typeof useDraft>
