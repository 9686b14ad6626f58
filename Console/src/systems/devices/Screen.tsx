import { useEffect, useState } from "react";
import { client } from "@/data/client";
import { resourcePath } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import { Empty, errorText, Loading, useCommand } from "@/ui";
import "./devices.css";

/** A picture takes a slow link some time, so the next is asked for only after a pause. */
const pauseMilliseconds = 2000;

export default function Screen({ resource }: ResourceProps) {
  const [picture, setPicture] = useState<string>();
  const [error, setError] = useState<unknown>();
  const route = `${resourcePath(resource)}/screen`;
  useCommand(["device", "screenshot", resource.metadata.name]);
  useEffect(() => {
    const stop = new AbortController();
    let timer: number | undefined;
    const load = async () => {
      try {
        if (!document.hidden) {
          const response = await client.fetch("GET", route, { headers: { accept: "image/png" }, signal: stop.signal });
          setPicture(URL.createObjectURL(await response.blob()));
          setError(undefined);
        }
      } catch (failure) {
        if (!stop.signal.aborted) setError(failure);
      }
      if (!stop.signal.aborted) timer = setTimeout(load, pauseMilliseconds);
    };
    load();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [route]);
  useEffect(() => () => URL.revokeObjectURL(picture ?? ""), [picture]);
  if (error) return <Empty title="No picture">{errorText(error)}</Empty>;
  if (!picture) return <Loading />;
  return (
    <div className="sections">
      <img className="device-screen" src={picture} alt={`The screen of ${resource.metadata.name}`} />
    </div>
  );
}
