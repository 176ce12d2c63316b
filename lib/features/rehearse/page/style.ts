/** What the report adds to the style of Quorate's page. */
export const PAGE_STYLE = `
main{max-width:1240px;padding-bottom:var(--s-6)}
.figures{display:flex;flex-wrap:wrap;border:solid var(--line);border-width:1px 0;margin:var(--s-2) 0 var(--s-5)}
.figures div{flex:1 1 180px;padding:12px 20px 12px 0}
.figures div+div{border-left:1px solid var(--line-soft);padding-left:20px}
.figures dt{font-size:var(--t-2);color:var(--ink-2)}
.figures dd{font-size:17px;font-weight:650}
.figures dd span{font-weight:400;color:var(--ink-2)}
section{margin-top:var(--s-5)}
section>h2{margin-bottom:6px}
section>p{color:var(--ink-2);margin:4px 0 var(--s-4);max-width:70ch}
.scroll{overflow-x:auto}
.heat{width:100%;min-width:640px;table-layout:fixed}
.heat th{font-weight:560;padding:6px 10px 6px 0;overflow:hidden;text-overflow:ellipsis}
.heat thead th{font-size:var(--t-2);color:var(--ink-2);font-weight:400;vertical-align:bottom;padding-left:10px}
.heat td{padding:2px;height:38px}
.heat button,.heat .none{display:block;position:relative;width:100%;height:34px;padding:0 8px;text-align:left;border-radius:3px;overflow:hidden}
.heat button{background:var(--run-soft)}
.heat button:hover,.heat button:focus-visible{outline:2px solid var(--ink)}
.heat button i{position:absolute;inset:0 auto 0 0;background:color-mix(in oklab,var(--run) 26%,transparent)}
.heat button span{position:relative;font-weight:600;white-space:nowrap}
.heat .lost{background:var(--bad-soft);color:var(--bad)}
.heat .lost span{display:flex;align-items:center;gap:6px}
.heat .lost .m{width:16px;height:16px}
.heat .none{color:var(--ink-3);line-height:34px}
.cases{list-style:none;padding:0}
.cases button{display:grid;grid-template-columns:minmax(170px,250px) 1fr;gap:4px 20px;width:100%;padding:10px 8px;margin:0 -8px;text-align:left;border-top:1px solid var(--line-soft);align-items:start}
.cases button:hover{background:var(--run-soft)}
.cases button[aria-pressed=true]{background:var(--sheet);box-shadow:inset 3px 0 var(--hand)}
.cases b{font-weight:620}
.cases button[aria-pressed=true] em,.cases button:hover em{background:transparent}
.cases small{display:block;color:var(--ink-3);font-size:var(--t-2)}
.r-lane{position:relative;display:block;height:22px;margin-right:90px}
.r-lane::before{content:"";position:absolute;left:0;right:0;top:50%;height:1px;background:var(--line)}
.r-lane i{position:absolute;top:6px;height:10px;background:var(--bad);border-radius:2px;min-width:3px}
.r-lane i.open{border-radius:2px 0 0 2px;mask:linear-gradient(90deg,#000 70%,transparent)}
.r-lane em{position:absolute;top:1px;font-style:normal;font-size:var(--t-2);white-space:nowrap;padding:0 7px;background:var(--paper);color:var(--ink)}
.scale{position:relative;height:22px;margin:2px 90px 0 min(270px,50%);font-size:var(--t-1);color:var(--ink-3)}
.scale span{position:absolute;translate:-50%;white-space:nowrap}
.replay{display:grid;grid-template-columns:minmax(0,1.5fr) minmax(260px,1fr);gap:var(--s-5);margin-top:var(--s-4)}
.replay .board td{height:30px;text-align:center}
.replay .board thead small{min-height:18px}
.replay tr.down th{color:var(--bad)}
.replay tr.down th::after{content:" down";font-size:var(--t-2);font-weight:600}
.player{display:flex;align-items:center;gap:14px;margin-top:var(--s-4)}
.player button{background:var(--ink);color:var(--paper);border-radius:5px;padding:8px 16px;font-weight:650;min-width:82px}
.player input{flex:1;accent-color:var(--hand);height:30px;min-width:0}
.player output{font-family:var(--mono);min-width:7ch;text-align:right}
.story{list-style:none;padding:0;max-height:440px;overflow:auto;font-size:var(--t-2)}
.story li{display:grid;grid-template-columns:58px 1fr;gap:10px;padding:4px 6px;color:var(--ink-3)}
.story li.past{color:var(--ink)}
.story li.now{background:var(--hand-soft)}
.story time{font-family:var(--mono);text-align:right}
.story .down.past,.story .fault.past{color:var(--bad);font-weight:600}
.story .up.past{color:var(--run);font-weight:600}
.advice{list-style:none;padding:0}
.advice li{display:grid;grid-template-columns:minmax(0,1fr) minmax(0,1fr);gap:8px 32px;padding:18px 0;border-top:1px solid var(--line-soft)}
.advice h3{display:flex;gap:9px}
.advice h3 .m{color:var(--bad);margin-top:1px}
.advice p{color:var(--ink-2);margin:4px 0 0 29px}
.advice pre{white-space:pre-wrap;overflow-wrap:anywhere;padding:9px 11px;margin-bottom:7px}
.advice .line{background:var(--bad-soft)}
.advice .command{background:var(--sheet);border:1px solid var(--line);border-radius:4px}
.effects{list-style:none;padding:0;line-height:1.8}
footer{margin-top:var(--s-6);color:var(--ink-3);font-size:var(--t-2)}
@media(max-width:760px){.replay,.advice li,.cases button{grid-template-columns:minmax(0,1fr)}.scale{margin-left:0}}
@media print{.player,.replay{display:none}}
`;
