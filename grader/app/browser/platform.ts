/** The modifier key shown in keyboard shortcuts. Both keys work on every platform. */
export const MODIFIER_KEY = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘' : 'Ctrl';
