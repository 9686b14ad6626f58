# What the template `code-interpreter-v1` has besides `base`.
# shellcheck shell=sh
set -e
# e2b_charts does not recognise the box plots of Matplotlib 3.11.
pip install --no-cache-dir --ignore-installed --root-user-action=ignore --progress-bar=off \
  'ipykernel==7.*' 'jupyter_client==8.*' 'bash_kernel==0.10.*' 'deno==2.*' 'e2b_charts==1.*' \
  'matplotlib==3.10.*' numpy openpyxl pandas pillow requests scipy seaborn
python3 -m bash_kernel.install --prefix /usr/local
deno jupyter --install
# Otherwise the first chart of each sandbox would wait for the list of fonts.
python3 -c 'import matplotlib.pyplot'
