import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { files: ['*.js'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
  {
    files: ['static/*.js'],
    languageOptions: { globals: globals.browser },
    rules: { eqeqeq: 'error', 'no-eval': 'error', 'no-implied-eval': 'error', 'no-new-func': 'error', 'prefer-const': 'error' },
  },
];
