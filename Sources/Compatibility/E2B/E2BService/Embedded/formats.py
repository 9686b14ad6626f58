"""An IPython extension for the result formats that E2B's clients support beyond Jupyter's: tables, charts and JSON."""

import functools
import json
import math
import os
import sys
from typing import Any

from IPython.core.formatters import BaseFormatter
from IPython.display import display
from PIL import Image

MEDIA_TYPE = "application/vnd.aether.e2b+json"


def to_json_value(value: Any) -> Any:
    """Returns the value converted to types that JSON can hold."""
    if isinstance(value, dict):
        return {str(key): to_json_value(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [to_json_value(item) for item in value]
    if isinstance(value, float):
        return float(value) if math.isfinite(value) else None
    if value is None or isinstance(value, (str, int)):
        return value
    if type(value).__name__ in ["NaTType", "NAType"]:
        return None
    if hasattr(value, "isoformat"):
        return value.isoformat()
    return to_json_value(value.tolist()) if hasattr(value, "tolist") else str(value)


def is_instance(value: object, module: str, name: str) -> bool:
    """Checks the type without importing its module, since the import would slow down every start."""
    return isinstance(value, getattr(sys.modules.get(module), name, ()))


def fields_of(value: Any) -> dict[str, Any] | None:
    """Returns the fields that E2B's result has for a value, or None if it has none."""
    if is_instance(value, "pandas", "DataFrame"):
        # A named index, as after groupby, is data too.
        has_named_index = any(value.index.names) and not set(value.index.names) & set(value.columns)
        table = value.reset_index() if has_named_index else value
        return {"data": to_json_value(table.to_dict("list"))}
    if is_instance(value, "matplotlib.figure", "Figure"):
        from e2b_charts import chart_figure_to_dict

        chart = chart_figure_to_dict(value)
        return {"chart": to_json_value(chart)} if chart else None
    if isinstance(value, (dict, list)):
        return {"json": json.loads(json.dumps(value, allow_nan=False))}
    return None


class Formatter(BaseFormatter):  # type: ignore[misc]
    def __call__(self, value: object) -> dict[str, Any] | None:
        try:
            return fields_of(value)
        except Exception:  # noqa: BLE001 - the value keeps its other formats
            return None


def show_saved_images() -> None:
    """Makes Pillow display every image that is saved to a file."""
    save = Image.Image.save

    @functools.wraps(save)
    def save_and_show(image: Any, fp: object, *arguments: Any, **options: Any) -> None:
        save(image, fp, *arguments, **options)
        if isinstance(fp, (str, os.PathLike)):
            display(image)

    Image.Image.save = save_and_show


def load_ipython_extension(shell: Any) -> None:
    formats = shell.display_formatter
    formats.formatters[MEDIA_TYPE] = Formatter(parent=formats)
    show_saved_images()
