/** A small curve of numbers, for SVG. */

/**
 * Returns the path of a curve from left to right. The scale begins at 0, so that small differences look small, and curves with the same
 * `most` can be compared.
 */
export function curvePath(
  values: readonly number[],
  most: number,
  width: number,
  height: number,
): string {
  if (values.length < 2) return "";
  const step = width / (values.length - 1);
  const points = values.map((value, i) => {
    const y = height - (Math.min(value, most) / (most || 1)) * height;
    return `${(i * step).toFixed(1)} ${y.toFixed(1)}`;
  });
  return `M${points.join("L")}`;
}
