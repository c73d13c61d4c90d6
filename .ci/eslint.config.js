import js from "@eslint/js";
import html from "eslint-plugin-html";
import globals from "globals";

// Data must stay text on all pages. These rules forbid what parses a string as markup, style or code, and keep the names
// of elements and attributes literal. h, make and el are the functions by which the pages make elements.
const sinks = "/^(innerHTML|outerHTML|insertAdjacentHTML|srcdoc|setHTML|setHTMLUnsafe|parseHTML|parseHTMLUnsafe|" +
  "createContextualFragment|parseFromString|execCommand|cssText|insertRule|createPolicy)$/";
const maker = "CallExpression[callee.name=/^(h|make|el)$/]";
const props = `${maker} > ObjectExpression:nth-child(2)`;
const named = (pattern) => `Property:matches([key.name=${pattern}], [key.value=${pattern}])`;
const forbid = (message, ...selectors) => selectors.map((selector) => ({ selector, message }));
const textStaysText = [
  ...forbid("This parses a string as markup or style. Make elements and text nodes instead.",
    `MemberExpression:matches([property.name=${sinks}], [property.value=${sinks}])`, named(sinks),
    "MemberExpression[object.name='document'][property.name=/^write(ln)?$/]"),
  ...forbid("The name of an element must be a literal, and not one that runs or loads something.",
    `${maker}[arguments.0.type!='Literal']`, `${maker}[arguments.0.value=/^(script|style|link|iframe|object|embed|base|meta)$/i]`),
  ...forbid("The names of attributes must be written out: no variable, spread or computed name.",
    `${maker}[arguments.length>1][arguments.1.type!='ObjectExpression'][arguments.1.raw!='null']`,
    `${props} > SpreadElement`, `${props} > Property[computed=true]`),
  ...forbid("Use a class for styles, and href or src for addresses, which h and make check.",
    `${props} > ${named("/^(style|action|formaction|srcset|data|poster|ping)$/i")}`,
    `CallExpression[callee.name='el'] > ObjectExpression:nth-child(2) > ${named("/^(href|src)$/i")}`,
    "AssignmentExpression > MemberExpression.left[property.name=/^(href|src|action|formAction|style)$/]",
    "CallExpression[callee.property.name='setAttribute'][arguments.0.value=/^(href|src|style|on.*)$/i]"),
];

export default [
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  js.configs.recommended,
  { files: ["**/*.html"], plugins: { html } },
  { languageOptions: { globals: { ...globals.browser, ...globals.node } } },
  {
    files: ["internal/api/console/page/**", "examples/**", "sim/report/page/**", "client/js/src/**"],
    rules: {
      "no-restricted-syntax": ["error", ...textStaysText],
      "no-eval": "error", "no-implied-eval": "error", "no-new-func": "error", "no-script-url": "error",
    },
  },
  { // The scripts of the report share one scope. The TypeScript checker reads them together and finds undefined names.
    files: ["sim/report/**"],
    languageOptions: { sourceType: "script" },
    rules: { "no-undef": "off", "no-unused-vars": ["error", { vars: "local" }] },
  },
];
