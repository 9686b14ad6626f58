import { serve } from "../workers";
import { layOut } from "./layout";

export const url = import.meta.url;

serve((diagram: string) => layOut(JSON.parse(diagram)));
