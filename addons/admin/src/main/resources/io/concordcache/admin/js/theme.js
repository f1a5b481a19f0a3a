// Applies the light or dark theme: the user's choice, or else that of the system.

const dark = matchMedia('(prefers-color-scheme: dark)');

export function applyTheme() {
  document.documentElement.dataset.theme = localStorage.getItem('concord-theme') || (dark.matches ? 'dark' : 'light');
}

export function toggleTheme() {
  localStorage.setItem('concord-theme', document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
  applyTheme();
}

dark.addEventListener('change', applyTheme);
