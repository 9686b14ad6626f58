import { type RefObject, useEffect, useState } from "react";
import { ApiError } from "aether";
import { client } from "@/data/client";

/** A message of `/v1/apps/NAME/frames`: six numbers, then the RGB565 pixels of an area. */
function draw(canvas: HTMLCanvasElement, message: ArrayBuffer): void {
  const [screenWidth, screenHeight, left, top, width, height] = new Uint16Array(message, 0, 6);
  // Setting a size clears the canvas.
  if (canvas.width !== screenWidth || canvas.height !== screenHeight) {
    [canvas.width, canvas.height] = [screenWidth, screenHeight];
  }
  const image = new ImageData(width, height);
  new Uint16Array(message, 12).forEach((pixel, index) => {
    image.data[4 * index] = (pixel >> 11) * 255 / 31;
    image.data[4 * index + 1] = (pixel >> 5 & 63) * 255 / 63;
    image.data[4 * index + 2] = (pixel & 31) * 255 / 31;
    image.data[4 * index + 3] = 255;
  });
  canvas.getContext("2d")?.putImageData(image, left, top);
}

/** Keeps a canvas as the app's screen. `isShown` is false while the screen has no picture of this app. */
export function useFrames(route: string, canvas: RefObject<HTMLCanvasElement>): { isShown?: boolean; error?: unknown } {
  const [isShown, setShown] = useState<boolean>();
  const [error, setError] = useState<unknown>();
  useEffect(() => {
    const stop = new AbortController();
    let socket: WebSocket | undefined;
    let timer: number | undefined;
    const again = (cause: unknown) => {
      if (stop.signal.aborted) return;
      setError(cause);
      if (!(cause instanceof ApiError && [401, 403, 404].includes(cause.status))) timer = setTimeout(connect, 2000);
    };
    const connect = (): unknown =>
      client.socket(route, { signal: stop.signal }).then((opened) => {
        socket = opened;
        setError(undefined);
        opened.onclose = () => again("The connection to the screen was lost; trying again.");
        opened.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
          if (data.byteLength > 0 && canvas.current) draw(canvas.current, data);
          setShown(data.byteLength > 0);
        };
      }, again);
    connect();
    return () => {
      stop.abort();
      socket?.close();
      clearTimeout(timer);
    };
  }, [route]);
  return { isShown, error };
}
