/// <reference lib="dom" />
/** The default theme with diagrams. Mermaid is large, so only a page that has one loads it. */
import type { Theme } from "vitepress";
import DefaultTheme from "vitepress/theme";
import { defineComponent, h, onMounted, ref, useId } from "vue";

declare const mermaid: { render(id: string, source: string): Promise<{ svg: string }> };

let loaded: Promise<unknown> | undefined;

const Diagram = defineComponent(
  ({ source }: { source: string }) => {
    const id = useId();
    const svg = ref<string>();
    onMounted(async () => {
      await (loaded ??= new Promise((resolve, reject) => {
        const script = { src: "/mermaid.js", onload: resolve, onerror: reject };
        document.head.append(Object.assign(document.createElement("script"), script));
      }));
      svg.value = (await mermaid.render(`diagram-${id}`, source)).svg;
    });
    return () => (svg.value === undefined ? h("pre", source) : h("div", { innerHTML: svg.value, class: "diagram" }));
  },
  { props: ["source"] },
);

export const theme: Theme = { extends: DefaultTheme, enhanceApp: ({ app }) => void app.component("Diagram", Diagram) };
