import { signal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import UPlot from 'uplot'
import { theme, timeZone } from '../../ui/index.ts'

const darkSystem = matchMedia('(prefers-color-scheme: dark)')
const isSystemDark = signal(darkSystem.matches)
darkSystem.addEventListener('change', ({ matches }) => (isSystemDark.value = matches))

/**
 * Draws `data` into the element that gets the returned ref. CSS does not apply to a canvas, so the plot is recreated
 * when the theme changes.
 */
export function usePlot(optionsFor: (box: HTMLElement) => UPlot.Options, data: UPlot.AlignedData) {
  const box = useRef<HTMLDivElement>(null)
  const plot = useRef<UPlot | undefined>(undefined)
  useLayoutEffect(() => {
    const element = box.current!
    const options = optionsFor(element)
    const own = new UPlot(options, data, element)
    const sizes = new ResizeObserver(() => own.setSize({ width: element.clientWidth, height: options.height }))
    sizes.observe(element)
    plot.current = own
    return () => {
      sizes.disconnect()
      own.destroy()
    }
  }, [data.length, theme.value, isSystemDark.value, timeZone.value])
  useLayoutEffect(() => plot.current?.setData(data), [data])
  return box
}
